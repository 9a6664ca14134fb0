import{a as o}from"./part-QSYYO6RA.js";import"./part-2QJ3TKPC.js";import"./part-EH5KDO3S.js";import"./part-AQ64BLSU.js";export{o as EmojiPopover};
