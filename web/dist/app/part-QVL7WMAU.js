import{c as o,d as r,e as m,f as p}from"./part-NXQOH6JJ.js";import"./part-2QUPG67L.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
