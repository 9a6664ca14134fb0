import{a as o}from"./part-Q4ZLGOT3.js";import"./part-GSG5M7MV.js";export{o as EmojiPopover};
