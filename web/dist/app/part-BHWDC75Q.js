import{a as o}from"./part-5HWQARWP.js";import"./part-FEPQPZLO.js";import"./part-NRHLLKAA.js";import"./part-5VR57PT3.js";export{o as EmojiPopover};
