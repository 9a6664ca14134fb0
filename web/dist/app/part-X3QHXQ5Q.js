import{a as o}from"./part-UNVE5RHE.js";import"./part-2DC3HAU6.js";export{o as EmojiPopover};
