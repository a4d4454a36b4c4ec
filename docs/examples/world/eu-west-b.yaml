node: eu-west-b
region: eu-west
data-dir: data/eu-west-b # relative to this file's directory
join:
  controllers: [127.0.1.9:7401] # the controllers of this region
  zone: b
listen: {client: 127.0.1.2:7400, internal: 127.0.1.2:7401, raft: 127.0.1.2:7402}
http:
  listen: 127.0.1.2:7403
sql:
  listen: 127.0.1.2:7404
