import{a as o}from"./part-5TRYH6VN.js";import"./part-6L5LYLWP.js";export{o as EmojiPopover};
