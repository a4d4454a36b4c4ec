node: ap-south-c
region: ap-south
data-dir: data/ap-south-c # relative to this file's directory
join:
  controllers: [127.0.3.9:7401] # the controllers of this region
  zone: c
listen: {client: 127.0.3.3:7400, internal: 127.0.3.3:7401, raft: 127.0.3.3:7402}
http:
  listen: 127.0.3.3:7403
sql:
  listen: 127.0.3.3:7404
