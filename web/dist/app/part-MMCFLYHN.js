import{a as o}from"./part-EDXIUZD6.js";import"./part-ALEBXD2K.js";export{o as EmojiPopover};
