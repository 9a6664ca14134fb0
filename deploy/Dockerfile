# Build from the root of the repository:
#   docker build -f deploy/Dockerfile -t folkmoot .
# The build takes about half an hour on two cores. To try one node:
#   docker run -p 7443:7443 -p 7443:7443/udp folkmoot
FROM rust:1.100-bookworm AS build
RUN apt-get update \
 && apt-get install -y --no-install-recommends libclang-dev \
 && rm -rf /var/lib/apt/lists/*
WORKDIR /src
COPY . .
RUN scripts/ensure-rocksdb.sh \
 && cargo build --locked --profile dist --package folkmoot-node --bin folkmoot \
 && cp target/dist/folkmoot /usr/local/bin/

FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends ca-certificates libstdc++6 \
 && rm -rf /var/lib/apt/lists/* \
 && useradd --system --uid 7443 --home-dir /var/lib/folkmoot --create-home folkmoot
COPY --from=build /usr/local/bin/folkmoot /usr/local/bin/folkmoot
USER folkmoot
WORKDIR /var/lib/folkmoot
# Published ports lead to the address of the container, never to its loopback.
ENV FOLKMOOT_DATA=/var/lib/folkmoot/data FOLKMOOT_LISTEN=0.0.0.0:7443 FOLKMOOT_GOSSIP=0.0.0.0:7444
VOLUME /var/lib/folkmoot
EXPOSE 7443/udp 7443/tcp 7444/udp
HEALTHCHECK --start-period=30s CMD ["folkmoot", "status", "--ready"]
ENTRYPOINT ["folkmoot"]
# A new container without `FOLKMOOT_JOIN` and `FOLKMOOT_ADVERTISE` becomes a development cluster.
CMD ["start", "--development", "anywhere"]
