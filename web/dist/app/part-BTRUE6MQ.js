import{e as o,f as r,g as m}from"./part-TZM2LUWP.js";import"./part-BZT4UAVQ.js";export{r as setNotifications,o as showNotification,m as useNotifications};
