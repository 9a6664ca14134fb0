import{c as o,d as r,e as m,f as p}from"./part-RD3QNURE.js";import"./part-HCW7LGSX.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
