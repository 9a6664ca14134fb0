import asyncio
from os import environ

from folkmoot import Folkmoot


async def main():
    options = {"token": environ["TOKEN"], "trust_fingerprint": environ["FINGERPRINT"], "folder": "chat-data"}
    async with Folkmoot(environ["CLUSTER"], **options) as chat:
        group = await chat.join(environ["GROUP"])
        await group.send(environ["TEXT"], wait=True)


asyncio.run(main())
