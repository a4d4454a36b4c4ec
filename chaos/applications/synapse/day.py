import json
import os
from typing import Any
from urllib.request import Request, urlopen


def call(token: str, method: str, path: str, **body: Any) -> Any:
    url = f"http://127.0.0.1:{os.environ['APP_PORT']}/_matrix/client/v3/{path}"
    headers = {"Authorization": f"Bearer {token}"} if token else {}
    return json.load(urlopen(Request(url, json.dumps(body).encode(), headers, method=method)))


def register(name: str) -> str:
    return call("", "POST", "register", username=name, password="first-day", auth={"type": "m.login.dummy"})["access_token"]


ann, bo = register("ann"), register("bo")
room = call(ann, "POST", "createRoom", name="Kitchen", invite=["@bo:localhost"])["room_id"]
call(bo, "POST", f"join/{room}")
since = call(bo, "GET", "sync")["next_batch"]
texts = ["We need apples", "and milk"]
for number, text in enumerate(texts):
    event = call(ann, "PUT", f"rooms/{room}/send/m.room.message/{number}", msgtype="m.text", body=text)["event_id"]
    call(bo, "POST", f"rooms/{room}/receipt/m.read/{event}")
timeline = call(bo, "GET", f"sync?since={since}")["rooms"]["join"][room]["timeline"]["events"]
assert [each["content"]["body"] for each in timeline] == texts, timeline
found = call(bo, "POST", "search", search_categories={"room_events": {"search_term": "apple"}})
assert found["search_categories"]["room_events"]["count"] == 1, found
