import{a as o}from"./part-SYOFMYRS.js";import"./part-7QA6ECQ6.js";export{o as EmojiPopover};
