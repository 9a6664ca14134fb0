import{a as o}from"./part-BJLTQ3MX.js";import"./part-PVFGOOTN.js";export{o as EmojiPopover};
