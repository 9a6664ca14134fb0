import{c as o,d as r,e as m,f as p}from"./part-P6YXLVTK.js";import"./part-BFRG5Z4T.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
