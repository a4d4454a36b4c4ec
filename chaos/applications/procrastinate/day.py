from unittest import TestCase

import procrastinate

app = procrastinate.App(connector=procrastinate.PsycopgConnector())


@app.task(retry=1)
def invert(n: int) -> float:
    return 1 / n


def defer() -> None:
    with app.open():
        invert.batch_defer(*({"n": n} for n in range(11)))
        for n in range(1, 11):
            invert.configure(lock="serial").defer(n=n)
        invert.configure(queueing_lock="once").defer(n=1)
        with TestCase().assertRaises(procrastinate.exceptions.AlreadyEnqueued):
            invert.configure(queueing_lock="once").defer(n=1)
