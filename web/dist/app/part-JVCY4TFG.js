import{a as o}from"./part-D5GBBXYX.js";import"./part-DELD2KH4.js";export{o as EmojiPopover};
