import{a as o}from"./part-MEFTWMGA.js";import"./part-NXQ5OKCL.js";export{o as EmojiPopover};
