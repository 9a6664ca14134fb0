import{a as o}from"./part-6DPG6NG6.js";import"./part-NE4FCR2K.js";export{o as EmojiPopover};
