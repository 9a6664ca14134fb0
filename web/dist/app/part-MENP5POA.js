import{a as o}from"./part-HCJQD7NE.js";import"./part-4L7GXEQ6.js";import"./part-IS2TOOME.js";import"./part-NBJ7DMMM.js";export{o as EmojiPopover};
