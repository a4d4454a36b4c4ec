server_name: localhost
listeners: [{port: APP_PORT, bind_addresses: [127.0.0.1], type: http, resources: [names: [client]]}]
database: {name: psycopg2, args: {}}
signing_key_path: signing.key
enable_registration: true
enable_registration_without_verification: true
# It talks to no other server.
report_stats: false
trusted_key_servers: []
federation_domain_whitelist: []
