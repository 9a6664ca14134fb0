import{c as o,d as r,e as m,f as p}from"./part-G7UYNWA7.js";import"./part-NE4FCR2K.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
