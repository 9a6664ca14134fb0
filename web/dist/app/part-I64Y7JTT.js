import{a as o}from"./part-IGBCRHCC.js";import"./part-SOTPBXQ6.js";import"./part-QOCRMGRU.js";import"./part-SCYLRPL4.js";export{o as EmojiPopover};
