import{a as o}from"./part-J5SXDY22.js";import"./part-ABNDZKVB.js";import"./part-SAY6ROPR.js";import"./part-YWDCWSSR.js";export{o as EmojiPopover};
