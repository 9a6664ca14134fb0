import{c as o,d as r,e as m,f as p}from"./part-AVGD6Y3K.js";import"./part-5RB7SNJA.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
