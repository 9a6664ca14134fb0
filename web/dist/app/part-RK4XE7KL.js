import{a as o}from"./part-MHLLZHND.js";import"./part-UNY5I3VM.js";import"./part-Z4SJTM5M.js";import"./part-NMVXSSVN.js";export{o as EmojiPopover};
