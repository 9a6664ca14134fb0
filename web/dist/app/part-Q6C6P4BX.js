import{a as o}from"./part-YEWZQV6V.js";import"./part-EAURDCAZ.js";import"./part-T6EZR4IB.js";import"./part-ATR3LLMF.js";export{o as EmojiPopover};
