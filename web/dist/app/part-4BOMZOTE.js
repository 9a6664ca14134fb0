import{a as o}from"./part-TZ4AISTX.js";import"./part-VXMWM6IA.js";import"./part-JPLTKH4Z.js";import"./part-W6GLHMK5.js";export{o as EmojiPopover};
