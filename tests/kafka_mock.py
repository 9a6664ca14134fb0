"""Runs the mock broker of librdkafka with one topic, and prints its address.

Usage: kafka_mock.py ADVERTISED_HOST ADVERTISED_PORT TOPIC PARTITIONS

The package confluent-kafka brings the library. Its Python API can neither create a topic in the mock nor change the
advertised address, so this program calls the functions of rdkafka_mock.h.
"""

import signal
import sys
from ctypes import CDLL, c_char_p, c_size_t, c_void_p, create_string_buffer
from importlib import import_module

PRODUCER = 0
BROKER_ID = 1


def main(host: str, port: str, topic: str, partitions: str) -> None:
    kafka = CDLL(import_module("confluent_kafka.cimpl").__file__)
    kafka.rd_kafka_new.restype = c_void_p
    kafka.rd_kafka_mock_cluster_new.restype = c_void_p
    kafka.rd_kafka_mock_cluster_bootstraps.restype = c_char_p

    error = create_string_buffer(512)
    client = c_void_p(kafka.rd_kafka_new(PRODUCER, None, error, c_size_t(len(error))))
    if not client:
        sys.exit(f"librdkafka does not start: {error.value.decode()}")
    cluster = c_void_p(kafka.rd_kafka_mock_cluster_new(client, 1))
    if not cluster:
        sys.exit("the mock broker does not start")
    if code := kafka.rd_kafka_mock_topic_create(cluster, topic.encode(), int(partitions), 1):
        sys.exit(f"the mock broker refuses the topic {topic}: error {code}")
    kafka.rd_kafka_mock_broker_set_host_port(cluster, BROKER_ID, host.encode(), int(port))
    print(kafka.rd_kafka_mock_cluster_bootstraps(cluster).decode(), flush=True)
    signal.pause()


if __name__ == "__main__":
    main(*sys.argv[1:])
