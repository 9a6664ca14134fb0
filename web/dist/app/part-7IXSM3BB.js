import{a as o}from"./part-AFB5POXJ.js";import"./part-KNYTQJ7Q.js";export{o as EmojiPopover};
