import{c as o,d as r,e as m,f as p}from"./part-NXWN3FFJ.js";import"./part-NUKVRRCK.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
