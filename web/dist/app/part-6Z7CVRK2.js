import{a as o}from"./part-LH3CWQYZ.js";import"./part-LJ7OGVX7.js";import"./part-RHFVSD5I.js";import"./part-FFTD3HKB.js";export{o as EmojiPopover};
