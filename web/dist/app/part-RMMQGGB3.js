import{a as o}from"./part-WH6GQSLY.js";import"./part-KRTNZCMD.js";export{o as EmojiPopover};
