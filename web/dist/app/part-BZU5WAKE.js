import{a as o}from"./part-GWFNSJ2B.js";import"./part-YFTMT4YQ.js";export{o as EmojiPopover};
