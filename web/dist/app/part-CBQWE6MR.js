import{a as o}from"./part-CNY7NKRR.js";import"./part-XCJGLTNR.js";import"./part-F45VHSNP.js";import"./part-BC764GDK.js";export{o as EmojiPopover};
