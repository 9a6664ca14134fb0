# Three regions of one node each on one machine, to try a real cluster.
#
#   cd deploy
#   docker compose run --build --rm eu init    # once in the life of the cluster
#   docker compose up -d --wait eu
#   export US_TOKEN=$(docker compose exec eu folkmoot token create --region us --json | jq -r .token)
#   export AP_TOKEN=$(docker compose exec eu folkmoot token create --region ap --json | jq -r .token)
#   docker compose up -d
#   docker compose exec eu folkmoot node ls
#
# A token is needed only until its node has joined. Nodes remember each other by
# address, so the network has fixed ones.
name: folkmoot

x-node: &node
  image: folkmoot
  build:
    context: ..
    dockerfile: deploy/Dockerfile
  restart: unless-stopped
  stop_grace_period: 90s

services:
  eu:
    <<: *node
    # The founder. It refuses an empty volume, which could be a lost one.
    environment:
      FOLKMOOT_REGION: eu
      FOLKMOOT_ADVERTISE: 172.30.74.10:7443
      FOLKMOOT_ADVERTISE_GOSSIP: 172.30.74.10:7444
    ports: ["7443:7443/udp", "7443:7443/tcp"]
    volumes: ["eu:/var/lib/folkmoot"]
    networks: { regions: { ipv4_address: 172.30.74.10 } }

  us:
    <<: *node
    environment:
      FOLKMOOT_REGION: us
      FOLKMOOT_ADVERTISE: 172.30.74.20:7443
      FOLKMOOT_ADVERTISE_GOSSIP: 172.30.74.20:7444
      FOLKMOOT_JOIN: 172.30.74.10:7443
      FOLKMOOT_TOKEN: ${US_TOKEN:-}
    ports: ["7453:7443/udp", "7453:7443/tcp"]
    volumes: ["us:/var/lib/folkmoot"]
    networks: { regions: { ipv4_address: 172.30.74.20 } }

  ap:
    <<: *node
    environment:
      FOLKMOOT_REGION: ap
      FOLKMOOT_ADVERTISE: 172.30.74.30:7443
      FOLKMOOT_ADVERTISE_GOSSIP: 172.30.74.30:7444
      FOLKMOOT_JOIN: 172.30.74.10:7443
      FOLKMOOT_TOKEN: ${AP_TOKEN:-}
    ports: ["7463:7443/udp", "7463:7443/tcp"]
    volumes: ["ap:/var/lib/folkmoot"]
    networks: { regions: { ipv4_address: 172.30.74.30 } }

networks:
  regions:
    ipam:
      config: [{ subnet: 172.30.74.0/24 }]

volumes:
  eu:
  us:
  ap:
