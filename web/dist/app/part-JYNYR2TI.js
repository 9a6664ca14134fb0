import{a as o}from"./part-NTDYHRXH.js";import"./part-B53DSQOY.js";export{o as EmojiPopover};
