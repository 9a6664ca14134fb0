import{a as o}from"./part-6URO4LTB.js";import"./part-NAKBXJVA.js";export{o as EmojiPopover};
