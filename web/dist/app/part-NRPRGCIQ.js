import{a as o}from"./part-JCCKIXCH.js";import"./part-Z2E3CB6L.js";export{o as EmojiPopover};
