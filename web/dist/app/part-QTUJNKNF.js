import{c as o,d as r,e as m,f as p}from"./part-U5WRSDAH.js";import"./part-4SOLH3L3.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
