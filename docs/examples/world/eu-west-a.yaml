node: eu-west-a
region: eu-west
data-dir: data/eu-west-a # relative to this file's directory
join:
  controllers: [127.0.1.9:7401] # the controllers of this region
  zone: a
listen: {client: 127.0.1.1:7400, internal: 127.0.1.1:7401, raft: 127.0.1.1:7402}
http:
  listen: 127.0.1.1:7403
sql:
  listen: 127.0.1.1:7404
