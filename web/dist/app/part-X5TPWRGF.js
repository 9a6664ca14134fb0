import{a as o}from"./part-PR5IANLU.js";import"./part-X6SBV6IQ.js";export{o as EmojiPopover};
