import{a as o,b as r,c as m}from"./part-IJPGRRIU.js";import"./part-FEVTO6YT.js";import"./part-FZJDM3OE.js";import"./part-IKWB4ZXT.js";export{m as Departure,o as banInWords,r as useBan};
