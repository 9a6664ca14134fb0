import{c as o,d as r,e as m,f as p}from"./part-IINBYUVM.js";import"./part-VUORVZUD.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
