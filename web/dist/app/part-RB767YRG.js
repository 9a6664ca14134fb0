import{a,b,c}from"./part-43EEADGO.js";import"./part-YLWTB7YJ.js";import"./part-AYHZPDM5.js";export{a as KnownStickers,c as findOwnEmoji,b as stickersOf};
