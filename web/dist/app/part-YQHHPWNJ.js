import{a as o}from"./part-ENSZRNPF.js";import"./part-HULOYBW2.js";import"./part-PPPNY7UA.js";import"./part-U7LSGPCA.js";export{o as EmojiPopover};
