node: eu-west-c
region: eu-west
data-dir: data/eu-west-c # relative to this file's directory
join:
  controllers: [127.0.1.9:7401] # the controllers of this region
  zone: c
listen: {client: 127.0.1.3:7400, internal: 127.0.1.3:7401, raft: 127.0.1.3:7402}
http:
  listen: 127.0.1.3:7403
sql:
  listen: 127.0.1.3:7404
