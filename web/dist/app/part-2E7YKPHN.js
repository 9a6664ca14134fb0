import{a as o}from"./part-P4I5HYOF.js";import"./part-XUJAFHVL.js";export{o as EmojiPopover};
