import{a as o}from"./part-4LOIUFU2.js";import"./part-344YPTDR.js";import"./part-VZ2GHGZN.js";import"./part-W57TWSV3.js";export{o as EmojiPopover};
