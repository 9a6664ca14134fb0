import{c as o,d as r,e as m,f as p}from"./part-FQJ2PNGV.js";import"./part-ZTAI55UO.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
