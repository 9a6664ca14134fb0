import{a as o}from"./part-W7UY4OVW.js";import"./part-PWGTP2WI.js";export{o as EmojiPopover};
