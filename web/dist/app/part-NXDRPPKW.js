import{a as o}from"./part-YQEQ55U6.js";import"./part-IKWB4ZXT.js";export{o as EmojiPopover};
