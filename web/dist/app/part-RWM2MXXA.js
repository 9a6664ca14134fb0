import{c as o,d as r,e as m,f as p}from"./part-VXDRKMWY.js";import"./part-Y5XWJ2LO.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
