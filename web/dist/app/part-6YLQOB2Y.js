import{a as o}from"./part-4DHNQTTX.js";import"./part-4YC2SM3S.js";export{o as EmojiPopover};
