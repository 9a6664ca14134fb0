import{a as o}from"./part-DDNAJGF4.js";import"./part-AQKEEF6O.js";import"./part-4ITTNIDF.js";import"./part-75JRLYNS.js";export{o as EmojiPopover};
