import{a as o}from"./part-3PUOKNSW.js";import"./part-OLUNS7WS.js";import"./part-35FLPPZY.js";import"./part-ZK76VZ72.js";export{o as EmojiPopover};
