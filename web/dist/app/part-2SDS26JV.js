import{a as o}from"./part-N2P4X6DK.js";import"./part-VRHDEPBK.js";import"./part-7PIJKIZE.js";import"./part-ORNVFLGD.js";export{o as EmojiPopover};
