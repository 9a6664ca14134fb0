import{a as o}from"./part-FMKUEQPF.js";import"./part-VUORVZUD.js";export{o as EmojiPopover};
